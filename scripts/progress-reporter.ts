import { DefaultReporter, type TestModule, type TestSpecification } from 'vitest/node';

const FILES_PER_LINE = 25;

/**
 * Vitest's default reporter without the files that pass, for a run of all tests. Vitest's own `minimal` reporter would show
 * no progress for many minutes.
 */
export default class ProgressReporter extends DefaultReporter {
  #fileCount = 0;
  #endedCount = 0;

  override onTestRunStart(specifications: readonly TestSpecification[]): void {
    super.onTestRunStart(specifications);
    this.#fileCount = specifications.length;
  }

  override onTestModuleEnd(testModule: TestModule): void {
    super.onTestModuleEnd(testModule);
    this.#endedCount += 1;
    // In a terminal, Vitest shows the counts and the running files itself.
    if (!this.isTTY && this.#endedCount % FILES_PER_LINE === 0) {
      this.log(`${this.#endedCount} of ${this.#fileCount} test files have run`);
    }
  }

  protected override printTestModule(testModule: TestModule): void {
    if (testModule.state() === 'failed') super.printTestModule(testModule);
  }
}
