// The allocator of programs whose speed depends on it. A program that calls this function also gets our
// operator new and operator delete, which give each thread a BlockCache (decision 0039).
#pragma once

namespace coxswain::memory {

// Call it once, before the program starts threads.
void use_fast_allocation();

}  // namespace coxswain::memory
