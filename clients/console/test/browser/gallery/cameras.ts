import type { ChildProcess } from 'node:child_process'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync } from 'node:fs'
import type { Node } from '../day/site.ts'
import { freePort } from '../day/site.ts'

/** `colours` are those of the gradient that stands for the camera's view. */
const CAMERAS = [
  { name: '水库大坝', kind: 'fixed', folder: '水利', colours: 'c0=0x8fa3b0:c1=0x24463f' },
  { name: '渔港', kind: 'fixed', folder: '沿海', colours: 'c0=0x6f8499:c1=0x12304a' },
  { name: '无人机一号', kind: 'drone', folder: '救援', colours: 'c0=0x4d6b45:c1=0x6b5535' },
  { name: '北坑村桥头', kind: 'fixed', folder: '水利', colours: 'c0=0x7d8a86:c1=0x3a3f35' },
]

/** Cameras that ffmpeg feeds by SRT on loopback. */
export class Cameras {
  private port = 0
  private readonly senders: ChildProcess[] = []

  async configure(node: Node, recorded: string[] = []): Promise<void> {
    this.port = await freePort()
    const streams = CAMERAS.map(({ name, kind, folder }, i) =>
      ({ name, kind, folder, place: '330324', stream: `camera-${i}`, from: ['127.0.0.1/32'] }))
    const settings = { srt: { listen: `127.0.0.1:${this.port}`, streams }, recording: { always: recorded } }
    appendFileSync(node.config, `cameras: ${JSON.stringify(settings)}\n`)
  }
  async start(): Promise<void> {
    for (const [i, { colours }] of CAMERAS.entries()) {
      const sender = spawn('ffmpeg', [
        '-v', 'error', '-re', '-f', 'lavfi', '-i', `gradients=s=320x180:r=4:${colours}`, '-pix_fmt', 'yuv420p',
        '-c:v', 'libx264', '-preset', 'ultrafast', '-tune', 'zerolatency', '-g', '4',
        '-f', 'mpegts', `srt://127.0.0.1:${this.port}?streamid=camera-${i}`,
      ], { stdio: ['ignore', 'ignore', 'inherit'] })
      this.senders.push(sender)
      await once(sender, 'spawn')
    }
  }
  loseOne(): void { this.senders.pop()?.kill('SIGKILL') }
  close(): void { for (const sender of this.senders) sender.kill('SIGKILL') }
}
