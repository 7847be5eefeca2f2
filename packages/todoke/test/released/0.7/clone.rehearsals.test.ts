// A clone of version 0.7 that has merged today's sources, and has kept its own files.

import { useClone } from "../harness/clone.ts";
import { testClone } from "../harness/clone-tests.ts";

testClone(useClone("0.7"));
