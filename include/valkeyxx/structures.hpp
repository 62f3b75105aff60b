// Structures as hashes and as entries of streams, by the names of their members.
//
//   struct user { std::string name; int born; std::optional<std::string> city; };
//   BOOST_DESCRIBE_STRUCT(user, (), (name, born, city))
//
//   cluster.execute(vk::write_hash("user:1", user{"Ada", 1815}));
//   std::optional<user> ada = cluster.execute(vk::read_hash<user>("user:1"));
//
// Include this header in the one that describes the structure, so that all files of a program read it in the same way.
// Members of described base classes are fields too, unless the derived class hides them.
#pragma once

#include <valkeyxx/codecs/enum_as_name.hpp>
#include <valkeyxx/structures/members.hpp>
#include <valkeyxx/structures/reading.hpp>
#include <valkeyxx/structures/writing.hpp>
