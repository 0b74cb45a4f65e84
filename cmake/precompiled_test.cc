// This file is empty. CMake precompiles precompiled_test.h only for a library that has a source file.
