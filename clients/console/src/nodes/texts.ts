// Texts of the site's nodes.
export const zh = {
  nodes: {
    title: '节点', here: '本席所连', leader: '主节点', via: '经 {node} 转达', lag: '落后 {n} 条', held: '待补 {n} 条',
    single: '只有一个节点，它停机时通信随之中断。有三个节点时，任何一个停机都不影响通信。',
    col: { node: '节点', state: '状态', disk: '磁盘', power: '供电', load: '承载' },
    free: '剩余 {free} / 共 {total}', load: '调度台 {c} · 话机 {p} · 通话 {k}',
    mains: '市电', ups_test: '市电，UPS 正在自检', battery: '电池 {n}%', battery_left: '，约 {n} 分钟', power_unknown: '未接不间断电源',
    program: '版本 {version} · 已运行 {up} · 内存 {mem} · 时钟 ± {ms} ms', retention_backlog: '至少 {n} 条过期记录待清理',
    state: {
      serving: '正常', behind: '追赶中', island: '独立运行', faulty: '有故障', unreachable: '联系不上',
      joining: '正在加入', draining: '准备停机', removed: '已移出',
    },
    role: { voter: '参与表决', learner: '备用（不表决）', joining: '加入中', removed: '已移出' },
    why: { even: '节点数为偶数', drained: '准备停机', spare: '已有五个节点表决', catching: '正在追赶' },
  },
}

export const en: typeof zh = {
  nodes: {
    title: 'Nodes', here: 'serves this desk', leader: 'leader', via: 'via {node}', lag: 'behind by {n}', held: '{n} held',
    single: 'If this one node stops, so does communication. Of three nodes, any one may stop.',
    col: { node: 'Node', state: 'State', disk: 'Disk', power: 'Power', load: 'Load' },
    free: '{free} of {total} free', load: 'consoles {c} · phones {p} · calls {k}',
    mains: 'mains', ups_test: 'mains, UPS self-test', battery: 'battery {n}%', battery_left: ', about {n} min', power_unknown: 'no UPS',
    program: 'version {version} · up {up} · memory {mem} · clock ± {ms} ms',
    retention_backlog: 'expired entries to delete: at least {n}',
    state: {
      serving: 'healthy', behind: 'catching up', island: 'isolated', faulty: 'faulty', unreachable: 'unreachable',
      joining: 'joining', draining: 'draining', removed: 'removed',
    },
    role: { voter: 'voter', learner: 'spare (no vote)', joining: 'joining', removed: 'removed' },
    why: { even: 'the number of nodes is even', drained: 'draining', spare: 'five nodes vote', catching: 'catching up' },
  },
}
