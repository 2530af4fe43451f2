import type { Right } from '../session/store'
import type { Extension, Group, Position, Role, Unit, User } from '../wire/types'
import { precedences } from '../ui/precedences'

const roles: Role[] = [
  'dispatcher', 'commander', 'operator', 'auditor', 'unit', 'system_admin', 'security_admin', 'audit_admin',
]

export interface Field {
  name: string
  type: 'text' | 'number' | 'check' | 'select' | 'roles' | 'password' | 'unit' | 'phones' | 'position'
  options?: string[]
  label?: string
  required?: boolean
  /** Part of the key, so it can't change once the object exists. */
  key?: boolean
  /** Sent beside the object and never shown again. */
  beside?: boolean
  max?: number
  /** The unit may be somebody who is only in the address book. */
  book?: boolean
}
/** The fields of T, each optional and of any type. */
type Loose<T> = { [K in keyof T]?: unknown }
/** One object of any kind, as the table and the form use it. */
export type Row = Loose<Omit<User & Extension & Position, 'name' | 'unit' | 'username'>> & Loose<Omit<Unit, 'name' | 'kind'>> &
Loose<Omit<Group, 'name' | 'kind'>> & {
  name?: string; unit?: number; username?: string; kind?: string; revision?: number; mobiles?: string; duty?: string
  radios?: string; division?: string; deputy?: number; superior?: number
}
/** The number under which an object is called: its own, or that of an extension's unit. */
export const dialled = (r: Row): number | undefined => {
  const isExtension = r.username !== undefined
  return (r.number as number | undefined) ?? (isExtension ? r.unit : undefined)
}
export interface Kind {
  id: 'users' | 'units' | 'groups' | 'extensions' | 'positions'
  right: Right
  /** The name of the field that identifies an object. */
  key: string
  fields: Field[]
  columns: string[]
  /** Returns the defaults of a new object. */
  fresh: () => Row
}

/** What an administrator creates. One table and one form serve all kinds. */
export const kinds: Kind[] = [
  {
    id: 'users', right: 'admin_users', key: 'name', columns: ['name', 'unit', 'roles', 'totp', 'disabled'],
    fields: [
      { name: 'name', type: 'text', key: true, required: true, label: 'user_name' }, { name: 'unit', type: 'unit', required: true },
      { name: 'roles', type: 'roles', options: roles },
      { name: 'disabled', type: 'check' }, { name: 'must_change', type: 'check' }, { name: 'password', type: 'password', beside: true },
    ],
    fresh: () => ({ name: '', roles: ['unit'], must_change: true, revision: 0 }),
  },
  {
    id: 'units', right: 'admin_objects', key: 'number', columns: ['number', 'name', 'kind', 'org', 'duty', 'mobiles', 'radios', 'revoked'],
    fields: [
      { name: 'number', type: 'number', key: true, required: true }, { name: 'name', type: 'text', required: true },
      { name: 'kind', type: 'select', options: ['person', 'phone', 'terminal', 'gateway'] },
      { name: 'org', type: 'text', label: 'org_path' }, { name: 'duty', type: 'text' }, { name: 'mobiles', type: 'text', label: 'mobiles_all' },
      { name: 'radios', type: 'text', label: 'radios_all' },
      { name: 'division', type: 'text' }, { name: 'deputy', type: 'unit', book: true }, { name: 'superior', type: 'unit', book: true },
      { name: 'revoked', type: 'check' },
    ],
    fresh: () => ({ name: '', kind: 'person', revision: 0 }),
  },
  {
    id: 'groups', right: 'admin_objects', key: 'number',
    columns: ['number', 'name', 'kind', 'priority', 'precedence', 'talk_limit', 'open', 'dispatchers_assign'],
    fields: [
      { name: 'number', type: 'number', key: true, required: true }, { name: 'name', type: 'text', required: true },
      { name: 'kind', type: 'select', options: ['talk', 'broadcast'] },
      { name: 'priority', type: 'number', max: 7 }, { name: 'precedence', type: 'select', options: precedences },
      { name: 'talk_limit', type: 'number', max: 3600 }, { name: 'open', type: 'check' },
      { name: 'dispatchers_assign', type: 'check' },
    ],
    fresh: () => ({ name: '', kind: 'talk', priority: 3, precedence: 'routine', talk_limit: 0, open: false, revision: 0 }),
  },
  {
    id: 'extensions', right: 'admin_objects', key: 'unit', columns: ['unit', 'username', 'class', 'vad'],
    fields: [
      { name: 'unit', type: 'unit', key: true, required: true }, { name: 'username', type: 'text' }, { name: 'class', type: 'text' },
      { name: 'vad', type: 'check' }, // the voice takes the floor, instead of the keys * and #
      { name: 'password', type: 'password', beside: true },
    ],
    fresh: () => ({ username: '', class: '', vad: false, revision: 0 }),
  },
  {
    id: 'positions', right: 'admin_objects', key: 'number', columns: ['number', 'name', 'phones', 'duty_phone', 'overflow', 'occupant'],
    fields: [
      { name: 'number', type: 'number', key: true, required: true }, { name: 'name', type: 'text', required: true },
      { name: 'phones', type: 'phones', max: 16 }, { name: 'duty_phone', type: 'unit' }, { name: 'overflow', type: 'position' },
    ],
    fresh: () => ({ name: '', phones: [], revision: 0 }),
  },
]
