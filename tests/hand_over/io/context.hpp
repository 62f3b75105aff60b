// The event loop of the model is a part of its engine.
#pragma once

#include "client/engine/engine.hpp"
