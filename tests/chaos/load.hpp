// The clients of a cluster or service, and the threads that use them.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "chaos/face.hpp"
#include "chaos/tally.hpp"
#include "chaos/user.hpp"

namespace valkeyxx::chaos {

class load {
  public:
    /// One client of each kind, with a random time limit and protocol.
    load(config settings, const std::vector<face_kind>& kinds, std::uint64_t seed);
    load(const load&) = delete;
    load& operator=(const load&) = delete;
    ~load();

    [[nodiscard]] const config& settings() const { return settings_; }
    [[nodiscard]] const std::vector<std::unique_ptr<face>>& faces() const { return faces_; }
    /// Another client, for a user that must not profit from what the commands of others teach a client.
    face& private_face(face_kind kind, const std::function<void(config&)>& adjust = {});
    [[nodiscard]] tally& counts() { return counts_; }

    /// Starts a `User`, made of a name that no other has, the tally, a seed, and these arguments.
    template <class User, class... Args>
    User& add(Args&&... args) {
        auto made = std::make_unique<User>("user" + std::to_string(users_.size()), counts_, random_.next(),
                                           std::forward<Args>(args)...);
        User& added = *made;
        users_.push_back(std::move(made));
        added.start();
        return added;
    }

    /// Throws if something is wrong.
    void check() const;
    /// Requires that all servers are well.
    void finish();

  private:
    std::unique_ptr<face> new_face(face_kind kind, const std::function<void(config&)>& adjust = {});

    base::random random_;
    config settings_;
    tally counts_;
    std::vector<std::unique_ptr<face>> faces_;
    std::vector<std::unique_ptr<face>> private_faces_;
    std::vector<std::unique_ptr<user>> users_;
};

}  // namespace valkeyxx::chaos
