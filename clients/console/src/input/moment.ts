/**
 * Reads a date and time as people type them: "2026-8-9 4:05", "8月9日 4点05分", or only "4:05". The result is like
 * "2026-08-09T04:05", or '' for anything else. `today` supplies what is left out. Typed seconds are dropped
 * unless `withSeconds` is set.
 */
export function moment(text: string, today: string, withSeconds = false): string {
  const typed = text.normalize('NFKC').trim().replace(/[点时]$/, ':00')
  const found = /^(?:(?:(\d{4})[-/.年])?(\d\d?)[-/.月](\d\d?)[日号T\s]+)?(\d\d?)[:点时](\d\d)(?:分|(:\d\d))?$/.exec(typed)
  if (!found) return ''
  const [year, month, day, hour, minute] = found.slice(1, 6).map((n, i) => (n ?? today.split('-')[i]).padStart(2, '0'))
  const value = `${year}-${month}-${day}T${hour}:${minute}${(withSeconds && found[6]) || ''}`
  return new Date(`${value}Z`).toJSON()?.startsWith(value) ? value : '' // the 31st of June would become July
}
