import { testNpmInstalls } from "./install-npm.ts";

testNpmInstalls(12);
