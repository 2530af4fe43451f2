import { WireError } from '../wire/http'

export const LOAD_AGAIN_MS = 3000

/** One list to load. A permanent failure, such as a missing right, is ignored unless the list is `needed`. */
export interface Job { read: () => Promise<unknown>; needed?: boolean }
export interface Failure { job: Job; error: unknown }

/** Whether a retry may help. That includes errors other than WireError, such as a truncated reply. */
export const mayPass = ({ error }: { error: unknown }): boolean => !(error instanceof WireError) || error.transient

/** Runs the jobs in parallel, and returns the failures that are transient or concern a needed list. */
export async function failures(jobs: Job[]): Promise<Failure[]> {
  const results = await Promise.all(jobs.map((job) => job.read().then(() => [], (error: unknown) => [{ job, error }])))
  return results.flat().filter((f) => f.job.needed || mayPass(f))
}

/** Returns a function that loads a store's lists, and retries after transient failures. */
export function keepLoading(load: () => Promise<unknown>, wanted: () => boolean): () => void {
  let retry: ReturnType<typeof setTimeout> | undefined
  function start(): void {
    clearTimeout(retry)
    if (wanted()) load().catch((error: unknown) => { if (mayPass({ error })) retry = setTimeout(start, LOAD_AGAIN_MS) })
  }
  return start
}
