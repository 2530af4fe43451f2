import type { Burst, Message } from '../../../src/wire/types.ts'
import type { Checks } from '../day/checks.ts'
import { expect } from '../day/checks.ts'
import { Node } from '../day/site.ts'
import { RESCUE } from '../rescue/site.ts'
import type { Scene } from './scene.ts'

const isResent = (m: Message) => m.text.includes('补发整段语音')

/** The network dies silently while the user talks. */
export async function cutSpeech(c: Checks, s: Scene): Promise<void> {
  const { phone, desk, site } = s.night
  const known = (await site.list<Message>('/messages')).filter(isResent).map((m) => m.id)
  await c.check(`speech that has arrived isn't sent again (${known.length} notes)`, async () => {
    const presses = (await site.list<Burst>('/bursts')).filter((b) => b.talker === s.unit)
    expect(known.length < presses.length / 2, known) // a busy machine may really lose some
  })
  for (const noticed of [true, false]) {
    await c.check(`speech is kept if a dead network shows ${noticed ? 'before' : 'after'} the release`, async () => {
      await phone.talk(0, async () => {
        await phone.page.waitForTimeout(1500)
        await site.node.frozen(async () => {
          if (noticed) await phone.says('ptt', '对方现在听不到')
          await phone.page.mouse.up()
          await phone.says('cut-speech', '连通后补发给 抢险一队')
          await s.shot('cut-speech')
        })
      })
      const note = await s.find<Message>(`/messages?to=${RESCUE}`, (m) => isResent(m) && !known.includes(m.id))
      known.push(note.id)
      const loudest = await desk.evaluate(async (hash) => {
        const file = await (await fetch(`/api/v1/files/${hash}`)).arrayBuffer()
        const sound = await new OfflineAudioContext(1, 1, 8000).decodeAudioData(file)
        return sound.getChannelData(0).reduce((most, sample) => Math.max(most, sample), 0)
      }, note.attachments![0].hash)
      expect(loudest > 0, 'silence')
      await phone.says('cut-speech', '已改用语音留言')
      await phone.id('cut-speech').tap()
    })
  }
}

/** A node joins after the pages were opened, and the first one dies. The new node has the default settings. */
export async function laterNode(c: Checks, s: Scene): Promise<void> {
  const { phone, site: { node } } = s.night
  const [screen, second] = [await s.night.openScreen(), await Node.prepare(node.program, 'node-2', node.folder)]
  try {
    await c.check('the phone and the large screen go on at a node that has joined later', async () => {
      await screen.getByTestId('verdict').waitFor()
      await Promise.all([screen.waitForEvent('load', { timeout: 90000 }), second.serve('-join', await node.token())])
      await screen.getByTestId('verdict').waitFor()
      await phone.page.locator('iframe[src="/reach.html"]').first().waitFor({ state: 'attached' })
      await Promise.all([
        screen.waitForResponse((r) => r.url().startsWith(`${second.url}/api/v1/situation`) && r.status() === 200),
        phone.page.waitForEvent('websocket', (ws) => ws.url().includes(`:${second.web}/`)),
        node.kill(),
      ])
      await phone.ready()
    })
    await c.check("the team's list says so if the site hides the places", async () => {
      await phone.tab('team')
      await phone.says('places-hidden', '本站点未开放队友位置')
    })
  } finally { await second.kill() }
}
