// The words for how far something got. The console, the phone's page and the large screen share them.
export const zh = {
  state: { waiting: '待发送', sent: '已发出', delivered: '已送达', confirmed: '已确认', unreachable: '无法送达' },
  meant: (n: number) => `共 ${n}`,
  more: (n: number) => `还有 ${n} 个，展开`,
  unverified: '待核实',
  why: '为何无法送达',
}

export const en: typeof zh = {
  state: { waiting: 'Waiting', sent: 'Sent', delivered: 'Delivered', confirmed: 'Confirmed', unreachable: 'Not reachable' },
  meant: (n) => `of ${n}`,
  more: (n) => `${n} more: unfold`,
  unverified: 'To be verified',
  why: 'Why not reachable',
}
