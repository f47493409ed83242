import { DefaultReporter, type TestModule, type TestSpecification } from 'vitest/node';

const MS_PER_LINE = 30_000;

/**
 * Vitest's default reporter without the files that pass, for a run of all tests. Vitest's own `minimal` reporter would show
 * no progress for many minutes.
 */
export default class ProgressReporter extends DefaultReporter {
  #fileCount = 0;
  #endedCount = 0;
  #printedAt = performance.now();

  override onTestRunStart(specifications: readonly TestSpecification[]): void {
    super.onTestRunStart(specifications);
    this.#fileCount = specifications.length;
  }

  override onTestModuleEnd(testModule: TestModule): void {
    super.onTestModuleEnd(testModule);
    this.#endedCount += 1;
    // In a terminal, Vitest shows the counts and the running files itself.
    if (!this.isTTY && performance.now() - this.#printedAt >= MS_PER_LINE) {
      this.#printedAt = performance.now();
      this.log(`${this.#endedCount} of ${this.#fileCount} test files have run`);
    }
  }

  protected override printTestModule(testModule: TestModule): void {
    if (testModule.state() === 'failed') super.printTestModule(testModule);
  }
}
