import { WireError } from '../wire/http'

export const LOAD_AGAIN_MS = 3000

/** One list to read. Unless it is needed, a role that may not see it leaves it empty. */
export interface Job { read: () => Promise<unknown>; needed?: boolean }
export interface Failure { job: Job; error: unknown }

/** Whether asking again may help. An answer that broke off is no WireError. */
export const mayPass = ({ error }: { error: unknown }): boolean => !(error instanceof WireError) || error.transient

/** Reads lists side by side, and returns those that the page still lacks. */
export async function failures(jobs: Job[]): Promise<Failure[]> {
  const results = await Promise.all(jobs.map((job) => job.read().then(() => [], (error: unknown) => [{ job, error }])))
  return results.flat().filter((f) => f.job.needed || mayPass(f))
}

/** Returns a function that loads a store's lists, and loads them again after a failure that may pass. */
export function keepLoading(load: () => Promise<unknown>, wanted: () => boolean): () => void {
  let retry: ReturnType<typeof setTimeout> | undefined
  function start(): void {
    clearTimeout(retry)
    if (wanted()) load().catch((error: unknown) => { if (mayPass({ error })) retry = setTimeout(start, LOAD_AGAIN_MS) })
  }
  return start
}
