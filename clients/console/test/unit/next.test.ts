// The page checks in advance that it could move to another node if its own failed.
import { createPinia, setActivePinia } from 'pinia'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import * as reach from '../../src/wire/reach'
import { useNext } from '../../src/nodes/next'
import { useLink } from '../../src/session/link'
import { useStatus } from '../../src/status/store'
import { nodes } from '../../src/wire/nodes'

/** The obstacles between this page and the other nodes, by URL. */
let obstacles: Record<string, 'policy' | 'certificate' | undefined>
let policyRenewals = 0
const learnNodes = (...urls: string[]) => nodes.learn(urls.map((url, i) => ({ node: `node-${i + 1}`, url })))
beforeEach(() => {
  setActivePinia(createPinia())
  obstacles = {}
  vi.stubGlobal('fetch', (url: string) => {
    return obstacles[new URL(url).origin] ? Promise.reject(new TypeError('Failed to fetch')) : Promise.resolve(new Response('{}', { status: 401 }))
  })
  policyRenewals = 0
  vi.spyOn(reach, 'widen').mockImplementation(() => {
    policyRenewals++
    for (const [url, obstacle] of Object.entries(obstacles)) if (obstacle === 'policy') delete obstacles[url]
    return Promise.resolve(true)
  })
  const link = useLink()
  link.node = 'node-1'
  link.up = true
  learnNodes('https://a', 'https://b', 'https://c')
})
afterEach(() => { vi.unstubAllGlobals(); vi.restoreAllMocks() })
const notice = () => useStatus().notices.find((n) => n.id.startsWith('alone'))

it('warns in advance if the browser trusts no other node, until one answers', async () => {
  obstacles = { 'https://b': 'certificate', 'https://c': 'certificate' } // https://a is this node under another name
  await useNext().look()
  expect(notice()).toMatchObject({ id: 'alone_trust', args: { nodes: 'node-2、node-3' } })
  obstacles = { 'https://b': 'certificate' }
  await useNext().look()
  expect(notice()).toBeUndefined()
})
it('renews the content policy once if nodes have joined since the page was opened', async () => {
  obstacles = { 'https://b': 'policy', 'https://c': 'policy' }
  await useNext().look()
  expect(notice()).toBeUndefined()
  obstacles = { 'https://b': 'certificate', 'https://c': 'certificate' }
  await useNext().look()
  await useNext().look()
  expect(policyRenewals).toBe(1)
  expect(notice()?.id).toBe('alone_trust')
})
it('names the cause when the nodes are announced by IPv6 addresses', async () => {
  obstacles = { 'https://[fd00::2]:8443': 'certificate' }
  nodes.learn([{ node: 'node-1', url: 'https://a' }, { node: 'node-2', url: 'https://[fd00::2]:8443' }])
  await useNext().look()
  expect(notice()).toMatchObject({ id: 'alone_ipv6', args: { nodes: 'node-2' } })
  expect(notice()?.action).toBeUndefined()
})
it("doesn't warn at a site with one node, or about nodes that are down for everybody", async () => {
  obstacles = { 'https://b': 'certificate' }
  learnNodes('https://a')
  await useNext().look()
  expect(notice()).toBeUndefined()
  nodes.learn([{ node: 'node-1', url: 'https://a' }, { node: 'node-2', url: 'https://b', down: true }])
  await useNext().look()
  expect(notice()).toBeUndefined()
})
