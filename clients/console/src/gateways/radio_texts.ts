// The page of gateways: stuck carriers, USRP bridges, repeaters that have moved, cards and data modems.

export const zh = {
  todo: {
    usrp_no_answer: '联系不上电台网桥，电台听不到本系统。请通知运维检查网桥程序和网络。',
    stuck: '有信号一直占着信道，其他电台无法通话。请查找按住不放的电台，或调高静噪。',
    misconfigured: '设备与配置不符，消息可能变慢或不通。请通知运维按所示原因修改。',
  },
  why: {
    bridge_gone: '网桥地址上没有程序在接收', card_busy: '卡正忙，暂时读不出收到的短信',
    group_missing: '配置里写的通话组本站没有，电台讲话无人能听到',
    channel_blocked: '信道被一个信号持续占用，已超过一分钟',
    repeater_moving: '中继台换了地址，原地址没有动静后即可登录',
    old_sentences: '终端用北斗二号协议上报，卡的等级不明：请改用北斗三号协议，或在配置中填写 bits',
    other_card: '所填的本终端卡号与终端上报的不符，其他站点会发错地址',
    level_unknown: '卡的等级不明：请在配置中填写 bits',
    no_broadcast_address: '卡没有上报通播地址：请在配置中填写 broadcast，或去掉 subordinate',
    modem_silent: '短波调制解调器没有应答：请重启它，并核对配置中的 commands',
    call_refused: '短波调制解调器不接受本台呼号', kiss_type: '收到的数据帧类型不对：请把各台的 Mercury 升级到 1.9.11 或以上',
    frames_cut: '收到的数据帧被截断：请把各台配置中的 packet 改小，数值见 guantong gateway list',
  },
  fact: { moved_from: '原地址', refused_address: '最近被拒的地址' },
  reason: { other_codec: '语音编码不支持', not_keyed: '没有发射标志的语音',
    for_other_cards: '发给其他卡的报文', other_kiss_type: '非数据帧' },
}

export const en: typeof zh = {
  todo: {
    usrp_no_answer: 'The bridge isn’t reached, so its radios hear nothing. Have its program and network checked.',
    stuck: 'Other radios can’t talk meanwhile. Look for a stuck key, or raise the squelch.',
    misconfigured: 'Messages may be slow or fail. Have the device or its settings changed as the reason says.',
  },
  why: {
    bridge_gone: 'Nothing listens at the bridge’s address',
    group_missing: 'This site lacks a group that its configuration names, so nobody hears its radios',
    channel_blocked: 'A signal has blocked the channel for over a minute',
    card_busy: 'The card is busy, so received texts can’t be read yet',
    repeater_moving: 'The repeater has a new address, and is let in when the old one stays silent',
    old_sentences: 'The card’s level is unknown in the sentences of BDS-2: switch to those of BDS-3, or set bits',
    other_card: 'The card’s number in its settings isn’t the terminal’s, so other sites write to another card',
    level_unknown: 'The card’s level is unknown: set bits',
    no_broadcast_address: 'The card reports no broadcast address: set broadcast, or remove subordinate',
    modem_silent: 'The radio modem is silent: restart it, and check the port in commands',
    call_refused: 'The radio modem refuses our call sign',
    kiss_type: 'Frames arrive with the wrong KISS type: all stations need Mercury 1.9.11 or later',
    frames_cut: 'Frames arrive cut: lower packet at all stations, to the value that guantong gateway list shows',
  },
  fact: { moved_from: 'Earlier address', refused_address: 'Address refused last' },
  reason: { other_codec: 'unsupported codec', not_keyed: 'speech without the key',
    for_other_cards: 'messages for other cards', other_kiss_type: 'frames that aren’t data' },
}
