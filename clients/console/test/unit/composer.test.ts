import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, it, vi } from 'vitest'
import { createApp, nextTick } from 'vue'
import { i18n } from '../../src/i18n'
import Composer from '../../src/messages/Composer.vue'
import { useMessages } from '../../src/messages/store'
import { upload } from '../../src/messages/upload'
import { useSession } from '../../src/session/store'
import { WireError } from '../../src/wire/http'
import type { Attachment, Me, SiteInfo } from '../../src/wire/types'
import { at, show } from './page'

vi.mock('../../src/messages/upload', () => ({ MAX_FILE: 1000, upload: vi.fn() }))
afterEach(() => { document.body.innerHTML = '' })

it("holds a message back while one of its files isn't uploaded", async () => {
  const uploaded = { hash: 'sha256:1', name: 'a.jpg', type: 'image/jpeg', size: 1 }
  vi.mocked(upload)
    .mockResolvedValueOnce(uploaded)
    .mockRejectedValueOnce(new WireError('full', 'disk_reserve'))
    .mockResolvedValueOnce({ ...uploaded, name: 'b.jpg' })
  const pinia = createPinia()
  const app = createApp(Composer, { to: [10100], text: '看图', files: [new File(['a'], 'a.jpg'), new File(['b'], 'b.jpg')] })
  app.use(pinia).use(i18n).mount(document.body.appendChild(document.createElement('div')))
  const send = vi.spyOn(useMessages(pinia), 'send').mockReturnValue()
  const button = document.querySelector<HTMLButtonElement>('[data-testid=message-send]')!
  await vi.waitFor(() => expect(document.querySelector('.item .bad')?.textContent).toContain('服务器磁盘已到保留线'))
  expect(button.disabled).toBe(true)
  document.querySelector<HTMLButtonElement>('.item .bad button')!.click()
  await vi.waitFor(() => expect(button.disabled).toBe(false))
  document.querySelector('form')!.dispatchEvent(new Event('submit'))
  await nextTick()
  expect(send.mock.calls[0][0].attachments.map((a) => a.name)).toEqual(['a.jpg', 'b.jpg'])
  app.unmount()
})

it('keeps an unfinished message, and uploads its files, while the writer looks elsewhere', async () => {
  setActivePinia(createPinia())
  let finishUpload = (_: Attachment) => undefined as void
  vi.mocked(upload).mockReturnValueOnce(new Promise((done) => { finishUpload = done }))
  const input = () => at('message-input') as HTMLTextAreaElement
  let hide = show(Composer, { to: [10100], thread: 10100 })
  input().value = '北堤'
  input().dispatchEvent(new Event('input'))
  const pasted = Object.assign(new Event('paste'), { clipboardData: { files: [new File(['a'], 'a.jpg')] } })
  input().dispatchEvent(pasted)
  hide()
  finishUpload({ hash: 'sha256:1', name: 'a.jpg', type: 'image/jpeg', size: 1 })
  hide = show(Composer, { to: [10200], thread: 10200 })
  expect(input().value).toBe('')
  hide()
  hide = show(Composer, { to: [10100], thread: 10100 })
  expect(input().value).toBe('北堤')
  await vi.waitFor(() => expect(at('upload').dataset.done).toBe('true'))
  const send = vi.spyOn(useMessages(), 'send').mockReturnValue()
  document.querySelector('form')!.dispatchEvent(new Event('submit'))
  expect(send.mock.calls[0][0]).toMatchObject({ text: '北堤', attachments: [{ name: 'a.jpg' }] })
  hide()
  hide = show(Composer, { to: [10100], thread: 10100 })
  expect(input().value).toBe('')
  hide()
})

it('sends one message as real during an exercise, if the dispatcher says so', async () => {
  setActivePinia(createPinia())
  useSession().me = { user: { name: 'li' }, unit: { number: 10001 }, rights: ['talk_anywhere'] } as unknown as Me
  useSession().site = { exercise: '防汛' } as SiteInfo
  const send = vi.spyOn(useMessages(), 'send').mockReturnValue()
  const hide = show(Composer, { to: [10002], text: '向东撤' })
  at('message-real').click()
  await nextTick()
  expect(at('real-choice').textContent).toContain('作为真实消息')
  document.querySelector('form')!.dispatchEvent(new Event('submit'))
  await nextTick()
  expect(send.mock.calls[0][0].real).toBe(true)
  expect(at('real-choice').textContent).toContain('会标为“演练”')
  hide()
})
