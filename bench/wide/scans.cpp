// The rows for scans of keys and of the fields of a hash. An operation is one item.
#include <bitset>
#include <optional>
#include <string>
#include <utility>

#include <valkeyxx/async_scan.hpp>
#include <valkeyxx/commands/hashes.hpp>
#include <valkeyxx/commands/strings.hpp>
#include <valkeyxx/scan.hpp>

#include "wide/run.hpp"

namespace valkeyxx::bench::wide {
namespace {

using field = std::pair<std::string, std::string>;

constexpr std::string_view scanned_hash = "hash";

std::int64_t page_size(const run& r) {
    return 10 * static_cast<std::int64_t>(r.data.count());
}

/// Checks that each scan returns all elements, and nothing else.
class scan_check {
  public:
    explicit scan_check(run& r) : run_{r} {}

    template <class Item>
    void page(const std::vector<Item>& items) {
        for (const Item& item : items) found(item);
    }
    /// A scan has ended. Returns whether another one is to follow.
    bool goes_on() {
        expect(seen_.all());
        seen_.reset();
        return run_.time.step(samples::element_count);
    }

  private:
    const text_pair& found(const std::string& name) {
        const std::size_t number = samples::digits_of(name);
        expect(number < samples::element_count && name == run_.data.elements()[number].first);
        seen_[number] = true;
        return run_.data.elements()[number];
    }
    void found(const field& f) { expect(found(f.first).second == f.second); }

    run& run_;
    std::bitset<samples::element_count> seen_;
};

struct key_scans {
    using item = std::string;
    static constexpr std::string_view name = "scan";

    static void fill(client& db, const samples& data) {
        pipeline batch;
        for (const auto& [key, text] : data.elements()) batch.add(commands::set(key, text));
        db.execute(batch).throw_first_error();
    }
    static auto begin(auto& db, std::int64_t count) { return scan(db, key_scan_options{.count = count}); }
    static std::span<link> nodes(setup& clients) { return clients.links(); }
    static link::reply step(link& node, std::string_view cursor, std::string_view count) {
        return node.ask({"SCAN", cursor, "COUNT", count});
    }
};

struct field_scans {
    using item = field;
    static constexpr std::string_view name = "hscan";

    static void fill(client& db, const samples& data) { db.execute(commands::hset(scanned_hash, data.elements())); }
    static auto begin(auto& db, std::int64_t count) { return hscan(db, scanned_hash, {.count = count}); }
    static std::span<link> nodes(setup& clients) { return clients.links().subspan(clients.node_of(scanned_hash), 1); }
    static link::reply step(link& node, std::string_view cursor, std::string_view count) {
        return node.ask({"HSCAN", scanned_hash, cursor, "COUNT", count});
    }
};

template <class Scans>
void scan_waiting(run& r) {
    scan_check check{r};
    do {
        auto items = Scans::begin(r.clients.sync(), page_size(r));
        while (const auto page = items.next_page()) check.page(*page);
    } while (check.goes_on());
}

template <class Item>
void take_pages(async_item_scan<Item>& items, scan_check& check, semaphore& ended) {
    items.next_page([&](const result<std::optional<std::vector<Item>>>& page) {
        if (!page.value()) return ended.release();
        check.page(**page);
        take_pages(items, check, ended);
    });
}

template <class Scans>
void scan_with_callbacks(run& r) {
    scan_check check{r};
    semaphore ended;
    do {
        auto items = Scans::begin(r.clients.async(), page_size(r));
        take_pages(items, check, ended);
        ended.acquire();
    } while (check.goes_on());
}

template <class Scans>
void scan_by_hand(run& r, std::size_t /*width*/) {
    scan_check check{r};
    const std::string count = std::to_string(page_size(r));
    do {
        for (link& node : Scans::nodes(r.clients)) {
            std::string cursor = "0";
            do {
                const link::reply reply = Scans::step(node, cursor, count);
                const auto parts = elements_of(*reply);
                expect(parts.size() == 2);
                cursor = text_of(*parts[0]);
                check.page(converted<std::vector<typename Scans::item>>(*parts[1]));
            } while (cursor != "0");
        }
    } while (check.goes_on());
}

template <class Scans>
row scan_row() {
    return {.name = Scans::name,
            .fill = Scans::fill,
            .pipelines = scan_waiting<Scans>,
            .callbacks = scan_with_callbacks<Scans>,
            .baseline = scan_by_hand<Scans>};
}

}  // namespace

void add_scans(std::vector<row>& rows) {
    rows.push_back(scan_row<key_scans>());
    rows.push_back(scan_row<field_scans>());
}

}  // namespace valkeyxx::bench::wide
