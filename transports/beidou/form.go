package beidou

import (
	"slices"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/transports/kind"
)

func forms() []kind.Form {
	return []kind.Form{{Title: problem.Say("北斗终端", "Beidou terminal"), OneNode: true,
		Hint: problem.Say("人员的北斗手持机卡号在通讯录中登记。", "The cards of people's handsets are in the address book."),
		Fields: slices.Concat(kind.CommonFields("name", "port", "baud"), []kind.Field{
			kind.Ask("card", "本终端的卡号", "Its card's number").
				Say("上下级站点都填了自己的卡号，就会互相得知，不用再填对方的。",
					"A parent and a child that both give theirs learn each other's."),
			kind.Ask("peers", "其他站点和野外终端的卡号", "Cards of further sites and field terminals").Seldom().Table(
				kind.CommonField("site"), kind.Ask("unit", "或野外终端", "Or field terminal"),
				kind.Ask("card", "卡号", "Card").Must(), kind.Ask("subordinate", "是本卡的下属卡", "It is subordinate to ours")),
			kind.Ask("bits", "每条报文的比特数", "Bits in a message").Seldom().
				Say("见入网合同，最多 14000。留空则以终端上报的为准。", "From the contract, up to 14000. Empty: as the terminal reports."),
			kind.Ask("frequency", "入站频点", "Uplink frequency").Like("2").Seldom().Say("1 到 5。", "1 to 5."),
			kind.Ask("payload_last", "电文放在 $CCTCQ 的最后一项", "The payload is the last field of $CCTCQ").Seldom(),
			kind.Ask("coding", "发给手持机的编码", "Coding of texts to handsets").Seldom().OneOf(
				kind.Option("mixed", "混发", "mixed"), kind.Option("chinese", "汉字", "Chinese"), kind.Option("code", "代码", "code")),
			kind.Ask("envelope", "发给手持机的报文头", "Header of texts to handsets").Seldom().
				Say("留空则与手持机上次发来的相同。", "Empty: as each handset last wrote.").
				OneOf(kind.Option(string(TDWT), "TDWT", "TDWT"), kind.Option(string(Plain), "无", "none")),
			kind.Ask("broadcast", "通播地址", "Broadcast address").Seldom().Say("留空则以卡上报的为准。", "Empty: as the card reports."),
		}, kind.CommonFields("unencrypted", "inbox"))}}
}
