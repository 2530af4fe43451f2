import { useRecord } from '../record/store'
import type { RollCall } from '../wire/types'

/** Who has given an order. Another site sends only its user's log-in with an order, but the name with its text. */
export function giverOf(r: RollCall): string {
  const record = useRecord()
  const writer = r.by?.includes('@') && record.units.get(record.messages.get(r.message ?? '')?.from ?? 0)
  return writer && writer.name !== String(writer.number) ? record.nameOf(writer.number) : record.personOf(r.by)
}
