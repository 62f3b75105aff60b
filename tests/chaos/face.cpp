#include "chaos/face.hpp"

#include <utility>

#include <boost/asio/use_future.hpp>

#include <valkeyxx/asio.hpp>
#include <valkeyxx/valkeyxx.hpp>

namespace valkeyxx::chaos {
namespace {

namespace asio = boost::asio;

replies_of_a_call each(const pipeline_result& done) {
    replies_of_a_call all;
    for (std::size_t i = 0; i < done.size(); ++i) all.push_back(done.get<value>(i));
    return all;
}

replies_of_a_call each(const result<pipeline_result>& done, std::size_t commands) {
    return done ? each(*done) : replies_of_a_call(commands, done.error());
}

template <class Batch>
Batch filled(const commands_of_a_call& all) {
    Batch batch;
    for (const auto& one : all) batch.add(one);
    return batch;
}

template <class Client>
class face_of final : public face {
  public:
    explicit face_of(const config& settings) : client_{settings} {}

    replies_of_a_call run(const commands_of_a_call& all) override {
        if (all.size() == 1) return {single(all[0])};
        return in_turn(filled<pipeline>(all));
    }

    replies_of_a_call run_together(const commands_of_a_call& all, bool in_session) override {
        return each(together(filled<transaction>(all), in_session), all.size());
    }

    replies_of_a_call run_confirmed(const commands_of_a_call& all, bool as_transaction) override {
        if (as_transaction) {
            auto t = filled<transaction>(all);
            t.confirmed_by(1);
            return each(together(std::move(t), false), all.size());
        }
        if (all.size() == 1) return {single(all[0].confirmed_by(1))};
        auto batch = filled<pipeline>(all);
        batch.confirmed_by(1);
        return in_turn(std::move(batch));
    }

    result<value> run_on(const command<value>& one, const target& to) override {
        if constexpr (waits) {
            return client_.try_execute(one, to);
        } else {
            return client_.try_execute(one, to, asio::use_future).get();
        }
    }

    [[nodiscard]] read_stats reads() const override { return client_.statistics().reads; }

    void close() override { client_.close(); }

  private:
    static constexpr bool waits = requires(Client& c, const command<value>& one) { c.try_execute(one); };

    result<value> single(const command<value>& c) {
        if constexpr (waits) {
            return client_.try_execute(c);
        } else {
            return client_.try_execute(c, asio::use_future).get();
        }
    }
    replies_of_a_call in_turn(pipeline batch) {
        if constexpr (waits) {
            return each(client_.execute(batch));
        } else {
            return each(client_.execute(std::move(batch), asio::use_future).get());
        }
    }
    result<pipeline_result> together(transaction t, bool in_session) {
        if constexpr (waits) {
            return in_session ? client_.new_session().try_execute(t) : client_.try_execute(t);
        } else {
            return client_.try_execute(std::move(t), asio::use_future).get();
        }
    }

    Client client_;
};

}  // namespace

std::unique_ptr<face> make_face(face_kind kind, const config& settings) {
    switch (kind) {
        case face_kind::waiting_cluster:
            return std::make_unique<face_of<cluster>>(settings);
        case face_kind::async_cluster:
            return std::make_unique<face_of<async_cluster>>(settings);
        case face_kind::waiting_client:
            return std::make_unique<face_of<client>>(settings);
        case face_kind::async_client:
            return std::make_unique<face_of<async_client>>(settings);
    }
    return nullptr;
}

}  // namespace valkeyxx::chaos
