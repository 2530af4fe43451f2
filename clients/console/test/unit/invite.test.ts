import { createPinia, setActivePinia } from 'pinia'
import { decodeQR } from 'qr/decode.js'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import InvitationSheet from '../../src/phone/invite/InvitationSheet.vue'
import InviteDialog from '../../src/phone/invite/InviteDialog.vue'
import { QUIET, qrPath } from '../../src/phone/invite/qr'
import { useRecord } from '../../src/record/store'
import { useSession } from '../../src/session/store'
import type { EnrolledPhone, Event, PhoneInvitation } from '../../src/wire/types'
import { at, show } from './page'

/** Turns a QR code's SVG path into RGBA pixels, black on white. */
function rasterise({ path, size }: { path: string; size: number }, scale = 4) {
  const side = size * scale
  const data = new Uint8Array(side * side * 4).fill(255)
  for (const [, x, y, w] of path.matchAll(/M(\d+) (\d+)h(\d+)v1H\d+z/g)) {
    for (let row = Number(y) * scale; row < (Number(y) + 1) * scale; row++) {
      for (let col = Number(x) * scale; col < (Number(x) + Number(w)) * scale; col++) data.fill(0, (row * side + col) * 4, (row * side + col) * 4 + 3)
    }
  }
  return { width: side, height: side, data }
}

it('draws a code that a camera reads, with the edge that it needs', () => {
  const link = 'https://guantong.jiangcheng.gov.example:8443/m#0123456789abcdefghjkmnpqrs'
  const code = qrPath(link)
  expect(decodeQR(rasterise(code))).toBe(link)
  const columns = [...code.path.matchAll(/M(\d+) (\d+)h(\d+)/g)].map(([, x, y, w]) => [Number(x), Number(x) + Number(w), Number(y)])
  expect(Math.min(...columns.map((c) => Math.min(c[0], c[2])))).toBe(QUIET)
  expect(Math.max(...columns.map((c) => c[1]))).toBe(code.size - QUIET)
})

const invitation: PhoneInvitation = {
  id: '1', groups: [10001], team: '抢险一队', uses: 20, used: 0, ends: Date.now() + 3600e3, by: 'dora', at: Date.now(), code: 'abc',
  links: ['https://localhost:8443/m#abc'], local: true,
}
let phones: EnrolledPhone[]
let requests: string[]
let emit: (ev: Event) => void
beforeEach(() => {
  setActivePinia(createPinia())
  phones = []
  requests = []
  const watchers: ((ev: Event) => void)[] = []
  useRecord().watch = (f) => { watchers.push(f) }
  emit = (ev) => watchers.forEach((f) => f(ev))
  vi.stubGlobal('fetch', async (url: string, init: RequestInit) => {
    requests.push(`${init.method} ${url} ${String(init.body ?? '')}`)
    if (init.method === 'POST') return Response.json(invitation)
    return Response.json({ items: url.includes('invitations') ? [invitation] : phones })
  })
  useSession().me = {
    user: { name: 'dora', unit: 10009, roles: ['dispatcher'], revision: 1 }, unit: { number: 10009, name: '值班员', kind: 'person', revision: 1 },
    rights: ['patch'],
  }
  useRecord().groups.set(10001, { number: 10001, name: '抢险一队', kind: 'talk', priority: 0, precedence: 'routine', open: false, revision: 1 })
})
afterEach(() => { vi.unstubAllGlobals() })

it('invites a team, and says when phones can not reach the address', async () => {
  const hide = show(InviteDialog, { groups: [10001] })
  at('invite-create').click()
  await vi.waitFor(() => expect(at('invite-link')?.textContent).toBe('https://localhost:8443/m#abc'))
  expect(requests.find((a) => a.startsWith('POST'))).toContain('"groups":[10001]')
  expect(at('invite-local').textContent).toContain('console.announce')
  expect(at('qr')).toBeTruthy()
  hide()
})

it.each([
  [8080, 'http://[2001:db8::7]:8080/'], [undefined, 'https://[2001:db8::7]:8443/trust/'],
])('leads a new phone to the certificate page, without the secret (port %s)', (port, page) => {
  const links = ['https://[2001:db8::7]:8443/m#abc']
  const hide = show(InvitationSheet, { invitation: { ...invitation, links, trust: { port, fingerprint: 'AB CD' } } })
  expect(at('trust-link').textContent).toBe(page)
  expect(at('trust-qr').querySelector('path')?.getAttribute('d')).toBe(qrPath(page).path)
  expect(at('trust-fingerprint').textContent).toBe('AB CD')
  hide()
})

it('shows at once who has enrolled', async () => {
  const hide = show(InviteDialog)
  await vi.waitFor(() => expect(at('invitation-1')).toBeTruthy())
  phones = [{ id: '7', invitation: '1', name: '王芳', user: 'phone.101', unit: 10101, team: true, at: Date.now() }]
  emit({ seq: 1, at: Date.now(), type: 'phone', key: '7', data: phones[0] })
  await vi.waitFor(() => expect(at('phone-7')).toBeTruthy())
  hide()
})
