/** The problems that each section of the administrators' guide is for. */
export const sections: Record<string, string[]> = {
  quorum: ['no_quorum', 'work_missing'],
  replace: ['node_down', 'node_missing', 'disk_unreliable'],
  disk: ['disk_full', 'disk_reserve', 'disk_low'],
  restore: ['data_damaged'],
  clock: ['clock_off', 'clocks_differ', 'clock_untrusted'],
}

/** The server has the guide, so it can be read in a crisis without any other network. */
export function guideFor(kind: string): string | undefined {
  const section = Object.keys(sections).find((name) => sections[name].includes(kind))
  return section && `/help/administrator.html#${section}`
}
