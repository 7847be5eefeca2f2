// A stage for the tests of deploys that lose work.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Resource } from "@todoke/testing/iam/resource";
import { afterAll, beforeAll, expect } from "vitest";
import { installInto } from "./install.ts";
import { type Account, type Deployment, openAccount } from "./sst/deploy.ts";
import { statementIn, writeConfiguration } from "./wiring-app.ts";

export const component = (args = "", opts = "", name = "Invoices"): string =>
  `const invoices = new Todoke("${name}", { ...base, ${args} }, { ${opts} });`;

export const mail = (args = "", name = "Mail"): string =>
  `invoices.subscribe("${name}", { handler, ${args} });`;

/** Its name in AWS. */
export const nameOf = (resources: readonly Resource[], name: string): string =>
  resources.find((one) => one.name === name && one.id)?.id ?? expect.unreachable(name);

/** @param first the body of `run()` for the first deploy */
export function useLossStage(first: string) {
  let app = "";
  let aws: Account;
  let resources: readonly Resource[] = [];

  function deploy(run: string): Promise<Deployment> {
    writeConfiguration(app, run);
    return aws.deploy("--stage", "production");
  }
  async function expectDeploy(run: string): Promise<Deployment> {
    const deployment = await deploy(run);
    expect(deployment.succeeded, deployment.said).toBe(true);
    expect(deployment.said).not.toContain("Warning");
    resources = deployment.resources;
    return deployment;
  }
  beforeAll(async () => {
    app = mkdtempSync(join(tmpdir(), "todoke-losses-"));
    await installInto(app);
    aws = await openAccount(app);
    await expectDeploy(first);
  });
  afterAll(() => {
    aws?.close();
    rmSync(app, { recursive: true, force: true });
  });

  return {
    aws: () => aws,
    app: () => app,
    /** Of the last deploy that has succeeded. */
    resources: () => resources,
    /** The names in AWS of the queues and tables whose names in the configuration match. */
    namesOf: (pattern: RegExp): string[] =>
      resources.flatMap(({ name, id }) => (id && pattern.test(name) ? id : [])),
    expectDeploy,
    /**
     * @param lost the names that the printed statement must have
     * @param mayChange the resources that the refusal need not hold back
     */
    async expectRefusal(run: string, lost: readonly string[], mayChange = /^$/): Promise<string> {
      const { succeeded, said } = await deploy(run);
      const { resources: sent, removed } = aws.lastChange();
      const changed = sent.filter(
        ({ type, name, external }) => type.startsWith("aws:") && !external && !mayChange.test(name),
      );
      expect([succeeded, changed.map(({ name }) => name), removed], said).toEqual([false, [], []]);
      const stated = JSON.parse(statementIn(said).replace("remove: ", ""));
      expect(stated.toSorted()).toEqual(lost.toSorted());
      return said;
    },
  };
}
