/** How another site got a burst: live, late, at a low rate over a thin bearer, not yet, or never. */
export type Heard = 'live' | 'late' | 'thin' | 'waiting' | 'never'
export const heardWords: Heard[] = ['live', 'late', 'thin', 'waiting', 'never']

export function heard(c: { state: string }): Heard {
  if (c.state === 'live' || c.state === 'late' || c.state === 'thin') return c.state
  return c.state === 'waiting' || c.state === 'arrived' ? 'waiting' : 'never'
}

/** The number of sites for each way, without empty ones. */
export function tally(list: { state: string }[]): { how: Heard; n: number }[] {
  return heardWords.map((how) => ({ how, n: list.filter((c) => heard(c) === how).length })).filter((x) => x.n)
}
