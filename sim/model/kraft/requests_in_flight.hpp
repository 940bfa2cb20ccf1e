// The requests that a process has received and not answered, and those that it has sent and that await a response.
// Both tables are updated for every message, so neither allocates in a steady state or grows with idle peers.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/ids.hpp"
#include "sim/model/world/happening.hpp"

namespace kraftsim::kraft_host {

/// A received request, which is answered on the connection that delivered it.
struct OpenRequest {
  kraft::CorrelationId id;         // unique among the requests of one client to one thread
  world::ThreadNumber thread = 0;  // that handles it
  world::Channel channel = 0;
  std::uint32_t generation = 0;  // of the connection
};

class InboundRequests {
 public:
  /// Also forgets the requests from the client's earlier connections on that channel, which cannot be answered.
  void add(kraft::NodeId client, const OpenRequest& request) {
    const auto index = static_cast<std::size_t>(client.value());
    if (index >= by_client_.size()) by_client_.resize(index + 1);
    std::vector<OpenRequest>& open = by_client_[index];
    if (!open.empty()) {
      const auto is_earlier = [&](const OpenRequest& old) {
        return old.channel == request.channel && old.generation < request.generation;
      };
      const auto same_channel = [&](const OpenRequest& old) { return old.channel == request.channel; };
      const auto last = std::find_if(open.rbegin(), open.rend(), same_channel);
      // A late request of a previous process can have the id of an open one, and must not get its connection.
      if (last != open.rend() && last->generation > request.generation) {
        open.insert(open.begin(), request);
        return;
      }
      if (last != open.rend() && is_earlier(*last)) std::erase_if(open, is_earlier);
    }
    open.push_back(request);
  }

  /// Removes and returns the oldest such request; none if the client has reconnected since.
  [[nodiscard]] std::optional<OpenRequest> take(kraft::NodeId client, kraft::CorrelationId id,
                                                world::ThreadNumber thread) {
    const auto index = static_cast<std::size_t>(client.value());
    if (index >= by_client_.size()) return std::nullopt;
    std::vector<OpenRequest>& open = by_client_[index];
    for (auto request = open.begin(); request != open.end(); ++request) {
      if (request->id != id || request->thread != thread) continue;
      const OpenRequest found = *request;
      open.erase(request);
      return found;
    }
    return std::nullopt;
  }

 private:
  std::vector<std::vector<OpenRequest>> by_client_;  // by node id; each in order of arrival
};

/// The API of the latest request on each connection, until a response arrives there or the connection is lost.
class OutboundRequests {
 public:
  void set(kraft::NodeId peer, world::Channel channel, std::string_view api) {
    const std::size_t index = index_of(peer, channel);
    if (index == open_.size()) return open_.push_back({.peer = peer, .channel = channel, .api = api});
    open_[index].api = api;
  }

  /// Empty if no request is open on the connection.
  [[nodiscard]] std::string_view api(kraft::NodeId peer, world::Channel channel) const {
    const std::size_t index = index_of(peer, channel);
    return index == open_.size() ? std::string_view() : open_[index].api;
  }

  void erase(kraft::NodeId peer, world::Channel channel) {
    const std::size_t index = index_of(peer, channel);
    if (index == open_.size()) return;
    open_[index] = open_.back();
    open_.pop_back();
  }

 private:
  struct Entry {
    kraft::NodeId peer;
    world::Channel channel = 0;
    std::string_view api;
  };

  [[nodiscard]] std::size_t index_of(kraft::NodeId peer, world::Channel channel) const {
    std::size_t index = 0;
    for (const Entry& entry : open_) {
      if (entry.peer == peer && entry.channel == channel) break;
      ++index;
    }
    return index;
  }

  std::vector<Entry> open_;  // in no particular order
};

}  // namespace kraftsim::kraft_host
