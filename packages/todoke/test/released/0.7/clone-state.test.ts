// Opens the state folder of a clone of version 0.7, with today's example.

import { root } from "@todoke/testing/root";
import { useFolder } from "../harness/app.ts";
import { testCloneState } from "../harness/clone-tests.ts";

testCloneState(useFolder("0.7"), root);
