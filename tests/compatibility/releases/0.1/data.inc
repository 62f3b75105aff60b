// A lock that valkeyxx 0.1 has stored. Its cursors are in released_data_test.cpp.
{"0.1", "lock", {
    {"SET", "job", "6d4afb2785605285aa088cec28357bb7"},
    {"PEXPIRE", "job", "3600000"},
}},
