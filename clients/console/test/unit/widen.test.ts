import { afterEach, expect, it, vi } from 'vitest'
import { nodes } from '../../src/wire/nodes'
import { reach, widen } from '../../src/wire/reach'

afterEach(() => { vi.restoreAllMocks(); nodes.at = nodes.home })

it('keeps its policy if the new one shuts out the node in use', async () => {
  const [before, frame] = [reach(), document.createElement('div')]
  const fetch = vi.fn(() => Promise.reject(new TypeError('refused by the policy')))
  Object.assign(frame, { contentDocument: { URL: '/reach.html' }, contentWindow: { fetch } })
  vi.spyOn(document, 'createElement').mockReturnValueOnce(frame)
  nodes.at = 'https://node-2.example'
  const widened = widen()
  frame.onload!(new Event('load'))
  expect(await widened).toBe(false)
  expect(fetch).toHaveBeenCalledOnce()
  expect(reach()).toBe(before)
})
