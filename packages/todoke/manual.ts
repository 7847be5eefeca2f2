import { cpSync, existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";

/** A code block, which stays as it is, or a relative link with its text and its path. */
const LINK = /^ *```.*?^ *```|\[([^[\]]+)\]\((?!\w+:)([^)#]+)(?:#[^)]*)?\)/gms;

/**
 * Copies the manual and the changelog into a build. The build has no sources, and the repository
 * has no public URL. So a link to any other file becomes a text that names its path in the
 * repository. The decision records are left out, because they explain those sources to contributors.
 */
export function copyManual(repository: string, folder: string): void {
  const filter = (source: string) => relative(repository, source) !== join("docs", "adr");
  for (const path of ["README.md", "README.ja.md", "CHANGELOG.md", "SECURITY.md", "docs"]) {
    cpSync(join(repository, path), join(folder, path), { recursive: true, filter });
  }
  for (const page of globSync(["README*.md", "CHANGELOG.md", "SECURITY.md", "docs/**/*.md"], {
    cwd: folder,
  })) {
    const file = join(folder, page);
    const withoutDeadLink = (link: string, text: string, path: string | undefined): string => {
      if (path === undefined) return link;
      const target = join(dirname(file), path);
      if (existsSync(target)) return link;
      const name = `\`${relative(folder, target).replaceAll("\\", "/")}\``;
      return text === name ? name : `${text} (${name})`;
    };
    writeFileSync(file, readFileSync(file, "utf8").replace(LINK, withoutDeadLink));
  }
}
