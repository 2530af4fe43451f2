import { createHash } from 'node:crypto'
import { createSocket } from 'node:dgram'

const md5 = (s: string): string => createHash('md5').update(s).digest('hex')

/** Tries to register a telephone by SIP with a wrong password (RFC 3261, 22.4). */
export async function register(port: number, user: string): Promise<void> {
  const socket = createSocket('udp4')
  await new Promise<void>((r) => socket.bind(0, '127.0.0.1', r))
  const localAddress = `127.0.0.1:${socket.address().port}`
  const uri = `sip:127.0.0.1:${port}`
  /** Repeats a request until it is answered, since datagrams can get lost. */
  const ask = (sequence: number, extraHeaders: string) => new Promise<string>((done) => {
    const text = [
      `REGISTER ${uri} SIP/2.0`,
      `Via: SIP/2.0/UDP ${localAddress};branch=z9hG4bK${sequence}${user};rport`,
      'Max-Forwards: 70',
      `From: <sip:${user}@127.0.0.1>;tag=day`,
      `To: <sip:${user}@127.0.0.1>`,
      `Call-ID: day-${localAddress}`,
      `CSeq: ${sequence} REGISTER`,
      `Contact: <sip:${user}@${localAddress}>`,
      'Expires: 60',
      `${extraHeaders}Content-Length: 0`, '', '',
    ].join('\r\n')
    const send = () => socket.send(text, port, '127.0.0.1')
    const retransmit = setInterval(send, 500)
    socket.once('message', (m) => { clearInterval(retransmit); done(String(m)) })
    send()
  })
  const challenge = await ask(1, '')
  const parameter = (name: string): string => new RegExp(`${name}="([^"]*)"`).exec(challenge)?.[1] ?? ''
  const [realm, nonce] = [parameter('realm'), parameter('nonce')]
  const response = md5(`${md5(`${user}:${realm}:wrong`)}:${nonce}:00000001:day:auth:${md5(`REGISTER:${uri}`)}`)
  await ask(
    2,
    `Authorization: Digest username="${user}", realm="${realm}", nonce="${nonce}", uri="${uri}", response="${response}", algorithm=MD5, qop=auth, nc=00000001, cnonce="day"\r\n`
  )
  socket.close()
}
