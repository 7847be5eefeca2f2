// The short output of `npm test`.
import type { Reporter, TestModule } from "vitest/node";

const packageOf = (path: string): string => /.*packages\/([^/]+)/.exec(path)?.[1] ?? "other";

/** Prints a line for each package, when its last test file has ended. */
export function createPackageLines(): Reporter {
  let packageOfEachFile: string[] = [];
  const ended: TestModule[] = [];
  return {
    onTestRunStart(files) {
      packageOfEachFile = files.map(({ moduleId }) => packageOf(moduleId));
    },
    onTestModuleEnd(module) {
      ended.push(module);
      const name = packageOf(module.moduleId);
      const modules = ended.filter(({ moduleId }) => packageOf(moduleId) === name);
      const fileCount = packageOfEachFile.filter((other) => other === name).length;
      if (modules.length === fileCount) console.log(formatLine(name, modules));
    },
  };
}

function formatLine(name: string, modules: readonly TestModule[]): string {
  const passed = modules.flatMap((module) => [...module.children.allTests("passed")]).length;
  const counts = `${name.padEnd(12)}${String(passed).padStart(5)} passed`;
  const failedFiles = modules.filter((module) => !module.ok()).length;
  return failedFiles === 0 ? ` ✓ ${counts}` : ` ✗ ${counts}, failed files: ${failedFiles}`;
}
