// Texts about nodes, sites, gateways and links that don't work, and about a full disk.
export const zh = {
  light: { node_down: '节点异常', site_cut_off: '站点中断', gateway_down: '网关异常', link_down: '链路中断', node_degraded: '节点告警', other: '有异常' },
  more: '{names} 等 {n} 项', notice: '{what}。请通知运维。', see: '查看详情',
  disk: {
    reserve: '服务器磁盘已到保留线：语音、告警、预警、撤离令和特急以上消息照常；其他消息和录音会被拒绝。请立即通知运维。',
    full: '服务器磁盘已满：语音照常，告警仍会显示，撤离信号仍能播出，但一切都不能记录，消息、预警和停用账号都办不了。请改用语音或电话，笔录要点，并立即通知运维。',
    full_short: '磁盘已满，不能记录', phone_quota: '这部手机 24 小时内上传的文件已达上限，请改发文字',
  },
}

export const en = {
  light: { node_down: 'Node', site_cut_off: 'Site', gateway_down: 'Gateway', link_down: 'Link', node_degraded: 'Node', other: 'Trouble' },
  more: '{names} ({n} in all)', notice: '{what}. Tell operations.', see: 'Details',
  disk: {
    reserve: 'The server’s disk is at its reserve. Speech, alerts, warnings, '
      + 'orders and flash messages go on; other messages and recordings are refused. '
      + 'Tell operations now.',
    full: 'The server’s disk is full. Speech works, alerts are shown and orders sound, but nothing is recorded: '
      + 'messages, warnings and revocations are refused. '
      + 'Use speech or the telephone, take notes, and tell operations now.',
    full_short: 'disk is full: nothing is recorded', phone_quota: 'This phone has uploaded all it may in 24 hours. Send text instead',
  },
}
