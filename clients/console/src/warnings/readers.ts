import { i18n } from '../i18n'
import { isOffline, stageOf } from '../partners/scope'
import { usePartners } from '../partners/store'
import { now } from '../ui/time'
import type { Num } from '../wire/types'
import type { Form } from './form'

const { t } = i18n.global
/** A line for each kind of partners that has any. */
const linesOf = (kinds: Record<string, string[]>): string[] => Object.entries(kinds)
  .filter(([, names]) => names.length).map(([key, names]) => t(`warnings.form.${key}`, { names: names.join('、') }))

/** Partners that read a group are no members of it, so a notice to that group misses them. */
export function partnersLeftOut(groups: Num[], warned: string[] = []): string[] {
  const partners = usePartners()
  const reading = partners.list.filter((p) => partners.disclosuresOf(p).some((d) =>
    stageOf(d, now.value) === 'in_force' && d.kinds.includes('messages') && d.groups?.some((n) => groups.includes(n))))
  return linesOf({ partners_left_out: reading.map((p) => p.name).filter((name) => !warned.includes(name)) })
}

/** Names the partners that should get public warnings, and are offline now. */
export function partnersOffline(): string[] {
  const partners = usePartners()
  const offline = partners.list.filter((p) => isOffline(p)
    && partners.disclosuresOf(p).some((d) => stageOf(d, now.value) === 'in_force' && d.kinds.includes('warnings')))
  return linesOf({ partners_miss: offline.map((p) => p.name) })
}

/** Tells a warning's writer who else gets its words. `warned` names the partners that get them in writing. */
export function furtherReaders(f: Form, warned: string[], marked: boolean): string[] {
  const partners = usePartners()
  const offline = partners.list.filter((p) => warned.includes(p.name) && isOffline(p)).map((p) => p.name)
  const hearing = partners.readers([...f.announce, ...f.earlier?.audience.announce ?? []], marked, 'speech')
  return [
    ...linesOf({ partners: warned, partners_offline: offline, partners_hear: [...hearing.reached, ...hearing.cutOff] }),
    ...partnersLeftOut([...f.groups, ...f.announce], warned),
  ]
}
