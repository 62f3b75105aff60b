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

template <class Client>
class face_of final : public face {
  public:
    explicit face_of(const config& settings) : client_{settings} {}

    replies_of_a_call run(const commands_of_a_call& all) override {
        if (all.size() == 1) return {single(all[0])};
        pipeline batch;
        for (const auto& each : all) batch.add(each);
        if constexpr (waits) {
            return each(client_.execute(batch));
        } else {
            return each(client_.execute(std::move(batch), asio::use_future).get());
        }
    }

    replies_of_a_call run_together(const commands_of_a_call& all, bool in_session) override {
        transaction t;
        for (const auto& each : all) t.add(each);
        const auto done = together(std::move(t), in_session);
        return done ? each(*done) : replies_of_a_call(all.size(), done.error());
    }

    result<value> run_on(const command<value>& one, const target& to) override {
        if constexpr (waits) {
            return client_.try_execute(one, to);
        } else {
            return client_.try_execute(one, to, asio::use_future).get();
        }
    }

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
