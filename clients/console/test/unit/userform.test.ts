import { createPinia, setActivePinia } from 'pinia'
import { expect, it } from 'vitest'
import { nextTick } from 'vue'
import { kinds } from '../../src/admin/kinds'
import ObjectForm from '../../src/admin/ObjectForm.vue'
import { at, show } from './page'

it.each([undefined, true])('keeps a stored must_change of %s until a password is typed', async (stored) => {
  setActivePinia(createPinia())
  const object = { name: 'li', unit: 10101, roles: ['unit'], revision: 3, ...stored && { must_change: true } }
  const hide = show(ObjectForm, { kind: kinds.find((k) => k.id === 'users'), object, isNew: false })
  const [box, password] = [at('field-must_change'), at('field-password')] as HTMLInputElement[]
  expect(box.checked).toBe(!!stored)
  for (const typed of ['a new password', '']) {
    password.value = typed
    password.dispatchEvent(new Event('input'))
    await nextTick()
    expect(box.checked).toBe(!!typed || !!stored)
  }
  hide()
})
