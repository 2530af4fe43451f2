/** Runs named checks one after the other and counts the failures. */
export class Checks {
  private done = 0
  readonly failed: string[] = []

  async check(what: string, body: () => unknown): Promise<void> {
    this.done++
    try {
      await body()
      console.log(`ok      ${what}`)
    } catch (err) {
      this.failed.push(what)
      console.log(`FAILED  ${what}\n        ${String((err as Error).message ?? err).split('\n').slice(0, 4).join('\n        ')}`)
    }
  }

  /** Prints the summary and returns the exit code. */
  report(): number {
    console.log(this.failed.length ? `${this.failed.length} of ${this.done} checks failed` : `All ${this.done} checks passed`)
    return this.failed.length ? 1 : 0
  }
}

/** Fails a check and reports what was found. */
export function expect(ok: boolean, found: unknown): void {
  if (!ok) throw new Error(`found ${typeof found === 'string' ? found : JSON.stringify(found)}`)
}

/** Waits until a condition holds. */
export async function until(what: () => Promise<boolean> | boolean, found: () => unknown = () => 'nothing', ms = 60000): Promise<void> {
  for (const end = Date.now() + ms; !(await what());) {
    if (Date.now() > end) throw new Error(`after ${ms / 1000} s found ${String(await found())}`)
    await new Promise((r) => setTimeout(r, 100))
  }
}
