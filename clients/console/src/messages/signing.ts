import { useDeliveries } from '../delivery/store'
import { confirmed } from '../groups/orders'
import { useRecord } from '../record/store'
import type { Message, Num } from '../wire/types'

/** The units that are asked to sign for a message, including the loaded members of its groups. */
export function asked(m: Message): Num[] {
  const record = useRecord()
  const groups = m.to.filter((n) => record.groups.has(n))
  const members = [...record.members.values()].filter((x) => groups.includes(x.group)).map((x) => x.unit)
  const summary = useDeliveries().summaries.get(m.id)
  // Only the delivery summary names those who have left a group, or whose group has ended.
  const unreached = (summary?.unreached ?? []).flatMap((u) => u.unit ?? [])
  const exists = (n: Num) => !summary || record.units.has(n) || record.positions.has(n)
  return [...new Set([...members, ...unreached, ...m.to.filter(exists)])]
    .filter((n) => n !== m.from && !record.groups.has(n))
}

/** Those who haven't signed. A signature at a position also counts for the person who sits there. */
export function notSigned(m: Message): Num[] {
  const record = useRecord()
  const signed = new Set<Num>()
  for (const r of record.receipts.get(m.id)?.values() ?? []) {
    if (r.state !== 'signed') continue
    signed.add(r.recipient)
    for (const s of r.steps ?? []) if (s.state === 'signed') signed.add(record.people.get(s.by ?? '') ?? 0)
  }
  // An order is also confirmed by pressing a key, or by a dispatcher who has spoken with the person.
  for (const order of record.rollcalls.values()) if (order.message === m.id) confirmed(order).forEach((e) => signed.add(e.unit))
  return asked(m).filter((n) => !signed.has(n))
}
