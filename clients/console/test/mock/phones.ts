import { createHash } from 'node:crypto'
import * as data from './data.ts'
import { Refusal } from './live.ts'

/** The invitation that this server knows. */
export const CODE = 'K7QM-2XVT'
const enrolled = new Map<string, { id: string; secret: string; user: string; unit: number; name: string }>()

/** Enrols and logs in phones: all of them are 王芳's. */
export function phones(path: string, body: {
  code?: string; name?: string; id?: string; secret?: string
}, key: string | undefined, openSession: (user: string) => unknown): unknown {
  if (path === '/phones/session') {
    const phone = [...enrolled.values()].find((p) => p.id === body.id && p.secret === body.secret)
    if (!phone) throw new Refusal('not_allowed', 'phone_unknown', 403)
    return openSession(phone.user)
  }
  if (body.code !== CODE) throw new Refusal('not_allowed', 'invitation_unknown', 403)
  const user = data.users.find((u) => u.name === 'wangfang')!
  const phone = enrolled.get(key!) ?? { id: key!, secret: createHash('sha256').update(key!).digest('hex'), user: user.name, unit: user.unit, name: '王芳' }
  enrolled.set(key!, phone)
  return phone
}
