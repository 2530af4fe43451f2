import { WireError } from '../wire/http'

/** One list to read. Unless it is needed, a role that may not see it leaves it empty. */
export interface Job { read: () => Promise<unknown>; needed?: boolean }
export interface Failure { job: Job; error: unknown }

/** Whether asking again may help. An answer that broke off is no WireError. */
export const mayPass = ({ error }: Failure): boolean => !(error instanceof WireError) || error.transient

/** Reads lists side by side, and returns those that the page still lacks. */
export async function failures(jobs: Job[]): Promise<Failure[]> {
  const results = await Promise.all(jobs.map((job) => job.read().then(() => [], (error: unknown) => [{ job, error }])))
  return results.flat().filter((f) => f.job.needed || mayPass(f))
}
