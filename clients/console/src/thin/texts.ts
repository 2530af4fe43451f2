// Texts of the line of thin links.
export const zh = {
  thin: {
    title: '窄带链路待发队列', more: '另有 {n} 件未列出', failed: '待发队列读取失败，正在重试。', open: '调整顺序',
    col: { what: '内容', precedence: '紧急程度', way: '发送情况', moves: '调整' },
    kind: { message: '消息', alert: '求救', warning: '预警', report: '信息报告', photo: '照片小图', voice: '低音质语音', other: '系统数据' },
    move: { forward: '提前发送', later: '等网络恢复再发', normal: '恢复原顺序' },
    moved: { forward: '已提前', later: '已暂缓' }, help: '涉及求救，不能调整',
    sketch: {
      ask_photo: '优先传小图', ask_voice: '优先传语音', asked: '已请对方优先发送', none: '对方无法压缩，只能等网络恢复',
      unshown: '小图已到，但显示不了：请运维检查服务器上的 ffmpeg。',
    },
  },
  action: { site_line: '调整窄带链路待发顺序' },
  reason: {
    not_waiting: '这一条已不在待发队列中', call_for_help: '求救始终最先发送，不能调整',
    not_movable: '这一条的状态已变化，现在不能这样调整', too_many_moves: '已调整的条目太多，请先恢复一部分',
    no_sketch: '对方站点不能压缩这个附件，只能等网络恢复', no_program: '服务器没有安装 ffmpeg 或 codec2',
  },
}

export const en: typeof zh = {
  thin: {
    title: 'Queue for thin links', more: '{n} more is not listed | {n} more are not listed', open: 'Change the order',
    failed: 'The queue can’t be read; trying again.',
    col: { what: 'Item', precedence: 'Precedence', way: 'Route and wait', moves: 'Change' },
    kind: { message: 'Message', alert: 'SOS', warning: 'Warning', report: 'Report', photo: 'Photo', voice: 'Speech', other: 'System data' },
    move: { forward: 'Move up', later: 'Leave for the fast link', normal: 'Undo the move' },
    moved: { forward: 'moved forward', later: 'held back' }, help: 'about a call for help: can’t be moved',
    sketch: {
      ask_photo: 'Ask for a small picture first', ask_voice: 'Ask for the voice note first', asked: 'asked for',
      none: 'its site can’t shrink it', unshown: 'A small picture is here, but can’t be shown: the server needs ffmpeg.',
    },
  },
  action: { site_line: 'change the line of a thin link' },
  reason: {
    not_waiting: 'This is no longer in line', call_for_help: 'A call for help goes first, and cannot be moved',
    not_movable: 'Its state has changed, and this move is no longer possible',
    too_many_moves: 'Too many items are moved: undo some first',
    no_sketch: 'Its site can’t shrink this file', no_program: 'The server lacks ffmpeg or codec2',
  },
}
